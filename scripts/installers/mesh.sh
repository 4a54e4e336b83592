#!/bin/sh
# Runs the command `mesh` with the Node.js that came with it.
script=$(readlink -f "$0") || exit
root=${script%/bin/mesh}
# `mesh init --service` searches the PATH for `mesh`, which an unpacked archive may not be in yet.
export PATH="${PATH:+$PATH:}$root/bin"
exec "$root/runtime/node" "$root/packages/meshwork/bin/mesh.js" "$@"
