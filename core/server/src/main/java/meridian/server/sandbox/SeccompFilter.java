package meridian.server.sandbox;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Bytes;

/** Builds the seccomp program that stops the system calls by which a child could get around Landlock. */
final class SeccompFilter {
    private static final int LOAD = 0x20;
    private static final int AND = 0x54;
    private static final int IF_EQUAL = 0x15;
    private static final int IF_AT_LEAST = 0x35;
    private static final int IF_ANY_BIT = 0x45;
    private static final int RETURN = 0x06;

    private static final long ALLOW = 0x7fff0000;

    // The call is skipped, and returns success, EPERM or EOPNOTSUPP.
    private static final long SKIP = 0x50000;
    private static final long REFUSE = SKIP + 1;
    private static final long UNSUPPORTED = SKIP + 95;

    /** ENOSYS, after which programs use an older call. */
    private static final long UNKNOWN_CALL = SKIP + 38;

    /** The owner's permissions, the write permission of all others, and the special bits. */
    private static final int CHECKED_MODE_BITS = 07722;

    private static final int HARMLESS_MODE = 0700;

    // Offsets in the kernel's struct seccomp_data.
    private static final int NUMBER = 0;
    private static final int ARCHITECTURE = 4;
    private static final int ARGUMENTS = 16;

    private static final long AUDIT_ARCH_X86_64 = 0xc000003eL;
    private static final long AUDIT_ARCH_AARCH64 = 0xc00000b7L;
    private static final int X32_CALLS = 0x40000000;
    private static final int RLIMIT_LOCKS = 10;
    private static final int IOPRIO_WHO_PROCESS = 1;
    private static final int AF_VSOCK = 40;
    private static final int IPPROTO_SCTP = 132;
    private static final int IPPROTO_MPTCP = 262;
    private static final int MSG_FASTOPEN = 0x20000000;
    private static final int O_TMPFILE_BIT = 0x400000;

    /** FS_IOC_RESVSP, FS_IOC_RESVSP64 and FS_IOC_ZERO_RANGE, which do the same as {@code fallocate}. */
    private static final List<Integer> ALLOCATING_IOCTLS = List.of(0x40305828, 0x4030582a, 0x40305839);

    private final boolean isArm;
    private final List<Long> program = new ArrayList<>();

    private enum Call {
        SETRLIMIT(160, 164),
        PRLIMIT(302, 261),
        SETPRIORITY(141, 140),
        SCHED_SETPARAM(142, 118),
        SCHED_SETSCHEDULER(144, 119),
        SCHED_SETAFFINITY(203, 122),
        SCHED_SETATTR(314, 274),
        IOPRIO_SET(251, 30),
        SOCKET(41, 198),
        SENDTO(44, 206),
        SENDMSG(46, 211),
        SENDMMSG(307, 269),
        IO_URING_SETUP(425, 425),
        ADD_KEY(248, 217),
        REQUEST_KEY(249, 218),
        KEYCTL(250, 219),
        FALLOCATE(285, 47),
        IOCTL(16, 29),
        OPEN(2, -1),
        OPENAT(257, 56),
        OPENAT2(437, 437),
        /** ARM has no such call. */
        CHMOD(90, -1),
        FCHMOD(91, 52),
        FCHMODAT(268, 53),
        FCHMODAT2(452, 452),
        SETXATTR(188, 5),
        LSETXATTR(189, 6),
        FSETXATTR(190, 7),
        SETXATTRAT(463, 463);

        private final int onX86;
        private final int onArm;

        Call(int onX86, int onArm) {
            this.onX86 = onX86;
            this.onArm = onArm;
        }
    }

    private SeccompFilter(boolean isArm) {
        this.isArm = isArm;
    }

    /** Returns the instructions, each as the 64 bits of a {@code struct sock_filter}. */
    static List<Long> of(boolean isArm, boolean connectsAnywhere, boolean hasDiskLimit) {
        SeccompFilter filter = new SeccompFilter(isArm);
        filter.refuseOtherNumberings();
        filter.protectOtherProcesses();
        filter.protectPorts(connectsAnywhere);
        filter.protectPermissions();
        if (hasDiskLimit) {
            filter.protectDisk();
        }
        filter.add(RETURN, 0, 0, ALLOW);
        return filter.program;
    }

    /** Returns the program for a child in namespaces, which already protect other processes, their ports and their files. */
    static Bytes inNamespaces(boolean isArm) {
        SeccompFilter filter = new SeccompFilter(isArm);
        filter.refuseOtherNumberings();
        filter.stop(Call.IO_URING_SETUP, REFUSE);
        // It leads to the host of a virtual machine, past the firewall.
        filter.refuseIf(Call.SOCKET, 0, IF_EQUAL, AF_VSOCK);
        // The kernel's keyrings belong to a user, in all namespaces.
        Stream.of(Call.ADD_KEY, Call.REQUEST_KEY, Call.KEYCTL).forEach(call -> filter.stop(call, UNKNOWN_CALL));
        filter.refuseAllocation();
        filter.add(RETURN, 0, 0, ALLOW);
        ByteBuffer bytes =
                ByteBuffer.allocate(filter.program.size() * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        filter.program.forEach(bytes::putLong);
        return Bytes.wrap(bytes.array());
    }

    private void refuseOtherNumberings() {
        add(LOAD, 0, 0, ARCHITECTURE);
        add(IF_EQUAL, 0, 2, isArm ? AUDIT_ARCH_AARCH64 : AUDIT_ARCH_X86_64);
        add(LOAD, 0, 0, NUMBER);
        add(IF_AT_LEAST, 0, 1, X32_CALLS);
        add(RETURN, 0, 0, REFUSE);
    }

    /** With a limit or a priority, a process can kill or starve any other of its user. The process id 0 means the caller. */
    private void protectOtherProcesses() {
        Stream.of(
                        Call.PRLIMIT,
                        Call.SETPRIORITY,
                        Call.SCHED_SETPARAM,
                        Call.SCHED_SETSCHEDULER,
                        Call.SCHED_SETAFFINITY,
                        Call.SCHED_SETATTR)
                .forEach(call -> refuseUnless(call, 0, 0));
        refuseUnless(Call.SETPRIORITY, 1, 0);
        refuseUnless(Call.IOPRIO_SET, 0, IOPRIO_WHO_PROCESS);
        refuseUnless(Call.IOPRIO_SET, 1, 0);
        // This limit is the child's mark: see ProcessTable.
        refuseIf(Call.SETRLIMIT, 0, IF_EQUAL, RLIMIT_LOCKS);
        refuseIf(Call.PRLIMIT, 1, IF_EQUAL, RLIMIT_LOCKS);
    }

    /** Landlock checks only plain TCP, and only {@code bind} and {@code connect}. The operations of io_uring pass no seccomp filter. */
    private void protectPorts(boolean connectsAnywhere) {
        refuseIf(Call.SOCKET, 2, IF_EQUAL, IPPROTO_MPTCP);
        refuseIf(Call.SOCKET, 2, IF_EQUAL, IPPROTO_SCTP);
        stop(Call.IO_URING_SETUP, REFUSE);
        if (!connectsAnywhere) {
            refuseIf(Call.SENDTO, 3, IF_ANY_BIT, MSG_FASTOPEN);
            refuseIf(Call.SENDMSG, 2, IF_ANY_BIT, MSG_FASTOPEN);
            refuseIf(Call.SENDMMSG, 3, IF_ANY_BIT, MSG_FASTOPEN);
        }
    }

    /**
     * A child could otherwise lock the node out of its own folders. The filter cannot see paths, and programs fail if {@code chmod} does. So
     * a mode that takes something from the owner, or lets others write, is skipped. An access control list would have the same effect.
     */
    private void protectPermissions() {
        for (Call call : List.of(Call.CHMOD, Call.FCHMOD, Call.FCHMODAT, Call.FCHMODAT2)) {
            loadArgument(call, call == Call.CHMOD || call == Call.FCHMOD ? 1 : 2, 3);
            add(AND, 0, 0, CHECKED_MODE_BITS);
            add(IF_EQUAL, 1, 0, HARMLESS_MODE);
            add(RETURN, 0, 0, SKIP);
        }
        Stream.of(Call.SETXATTR, Call.LSETXATTR, Call.FSETXATTR, Call.SETXATTRAT)
                .forEach(call -> stop(call, UNSUPPORTED));
    }

    /** One such call takes a whole disk, also beyond the limit of a file's size. Where it is unsupported, programs write zeros. */
    private void refuseAllocation() {
        stop(Call.FALLOCATE, UNSUPPORTED);
        ALLOCATING_IOCTLS.forEach(request -> refuseIf(Call.IOCTL, 1, IF_EQUAL, request));
    }

    private void protectDisk() {
        refuseAllocation();
        // A file without a name would not change its folder, by which DiskLimit knows of it. The flags of openat2 are
        // out of a filter's reach.
        for (Call call : List.of(Call.OPEN, Call.OPENAT)) {
            loadArgument(call, call == Call.OPEN ? 1 : 2, 2);
            add(IF_ANY_BIT, 0, 1, O_TMPFILE_BIT);
            add(RETURN, 0, 0, UNSUPPORTED);
        }
        stop(Call.OPENAT2, UNKNOWN_CALL);
    }

    private void stop(Call call, long result) {
        loadArgument(call, 0, 1);
        add(RETURN, 0, 0, result);
    }

    private void refuseIf(Call call, int argument, int comparison, long value) {
        loadArgument(call, argument, 2);
        add(comparison, 0, 1, value);
        add(RETURN, 0, 0, REFUSE);
    }

    private void refuseUnless(Call call, int argument, long value) {
        loadArgument(call, argument, 2);
        add(IF_EQUAL, 1, 0, value);
        add(RETURN, 0, 0, REFUSE);
    }

    /** @param length the number of instructions that follow, and that apply only to this call */
    private void loadArgument(Call call, int argument, int length) {
        add(LOAD, 0, 0, NUMBER);
        add(IF_EQUAL, 0, 1 + length, isArm ? call.onArm : call.onX86);
        add(LOAD, 0, 0, ARGUMENTS + (long) argument * Long.BYTES);
    }

    /** The two jumps are the numbers of instructions to skip. */
    private void add(int code, int ifTrue, int ifFalse, long operand) {
        program.add(code | (long) ifTrue << 16 | (long) ifFalse << 24 | operand << 32);
    }
}
