#!/bin/sh
# Usage: install.sh CHECKOUT PYTHON|JAVASCRIPT [LIBRARIES PROGRAMS]
# Builds a job library's package, and installs it with its driver in the current directory. It needs no network.
# LIBRARIES holds the packages' sources, and PROGRAMS the drivers. By default, both are those of the checkout.
set -eu
tools=$1/target/libraries
libraries=${3:-$1/client}
programs=${4:-$(dirname "$0")}
if [ "$2" = PYTHON ]; then
    cp "$programs"/*.py .
    "$tools/python/bin/python" -m pip install --no-index --no-build-isolation --no-deps --target . "$libraries/python"
else
    cp "$programs"/*.mjs .
    echo '{}' >package.json
    npm pack --offline --ignore-scripts "$libraries/javascript"
    npm install --offline --ignore-scripts --no-audit ./quorumlog-*.tgz "$tools/node/node_modules/@redis/client" \
        "$1/client/javascript/node_modules/@js-sdsl/ordered-map"
fi
