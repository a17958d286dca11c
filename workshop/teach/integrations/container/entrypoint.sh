#!/bin/sh
# Starts the workshop in the container, which takes the place of bubblewrap.
case ${1:-} in
  grade | together)
    command=$1
    shift
    set -- "$command" --no-require-bubblewrap "$@"
    ;;
esac
exec node "$(dirname "$0")/../../../bin/workshop.js" "$@"
