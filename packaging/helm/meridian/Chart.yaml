apiVersion: v2
name: meridian
description: A cluster of Meridian nodes, with TLS
# Packaging sets both.
version: 0.0.0
appVersion: 0.0.0
