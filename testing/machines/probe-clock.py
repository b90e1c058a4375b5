"""Reads the kernel's clock discipline, as the time service does, and fails if it may not."""
import ctypes
import os
import sys

# All fields are zero, so the call changes nothing.
if ctypes.CDLL(None, use_errno=True).adjtimex(ctypes.create_string_buffer(256)) < 0:
    sys.exit("adjtimex: " + os.strerror(ctypes.get_errno()))
