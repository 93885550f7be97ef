# shellcheck shell=bash
# There is no kubelet for the API server to pass "exec" on to. $EXEC has a script for each running pod.
kubectl() {
    if [[ $1 != exec ]]; then
        command kubectl "$@"
        return
    fi
    local input=/dev/null pod
    shift
    if [[ $1 == -i ]]; then
        input=/dev/stdin
        shift
    fi
    pod=$1
    if [[ $pod == job/* ]]; then
        pod=$(command kubectl get pods -l "job-name=${pod#job/}" -o 'jsonpath={.items[0].metadata.name}')
    fi
    bash "$EXEC/$pod" "${@:3}" <"$input"
}
