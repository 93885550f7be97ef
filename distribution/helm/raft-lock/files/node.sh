# shellcheck shell=bash
# A pod that the maintenance ConfigMap names keeps its volume mounted, but starts no node.
if [[ " ${MAINTENANCE-} " == *" $RAFT_LOCK_NODE_ID "* ]]; then
    echo "$RAFT_LOCK_NODE_ID is in maintenance: to start it, delete the maintenance ConfigMap and this pod"
    trap exit TERM
    while sleep 1; do :; done
fi
exec raft-lock server --config "$RAFT_LOCK_CONFIG"
