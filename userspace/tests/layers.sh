#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# The directories of paxosctl depend one way.  Prints TAP.
cd "$(dirname "$0")/.." && exec ../tests/static/layers paxosctl paxosctl
