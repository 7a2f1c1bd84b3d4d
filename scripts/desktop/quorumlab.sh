#!/bin/sh
# The Debian package's command. Runs the bundled command line for a subcommand, --help or --version, and otherwise the app.
directory=$(dirname "$(readlink -f "$0")")
programs=$directory/resources/app/out/main

if [ $# -gt 0 ] && ELECTRON_RUN_AS_NODE=1 "$directory/quorumlab" "$programs/needs-cli.js" "$@" </dev/null; then
  export ELECTRON_RUN_AS_NODE=1
  exec "$directory/quorumlab" "$programs/cli.js" "$@"
fi
unset ELECTRON_RUN_AS_NODE
exec "$directory/quorumlab" "$@"
