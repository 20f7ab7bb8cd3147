#!/bin/bash
# Like the public image's script, it stays the first process, so the server gets no stop signal.
/usr/sbin/syslog-ng -F "$@"
