# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The conformance suite with the cases that fill a journal, whatever the size of the other parts.
size=long . /library/conformance.sh
