# shellcheck shell=bash
# For the scripts of this folder to source: runs a release, sends it requests, and records them with its
# replies as JSON lines. terrane.e2e.release.Transcript replays such a file. Needs curl and jq.
#
# In requests, {{data}}, {{frontend}} and {{metasrv}} stand for the data folder and two addresses, and
# {{NAME}} for a value that `keep` has taken from a reply.
set -euo pipefail
export TERRANE_LEARN=no
here="$(cd "$(dirname "$0")" && pwd)"
transcript=/dev/null
comparison=values
repeated=false
must_fail=false
headers=()
environment=()
pid=
declare -A kept

# begin CHECKOUT PORT_OFFSET: chooses the release. A folder remembers its port offset, so take one that no other
# test uses: below 23000, and no multiple of 100.
begin() {
    terrane="$(cd "${1:?name a checkout of the release}" && pwd)/bin/terrane"
    offset="$2"
    work="$(mktemp -d /tmp/terrane-release.XXXXXX)"
    data="$work/data"
    kept=([data]="$data" [frontend]="127.0.0.1:$((4000 + offset))" [metasrv]="127.0.0.1:$((3002 + offset))")
    trap 'down; rm -rf "$work"' EXIT
}

# up [FLAG...]: starts the release on the data folder.
up() {
    echo "starting the release ..." >&2
    : >"$work/up.log"
    "$terrane" up --data "$data" --port-offset "$offset" "$@" >>"$work/up.log" 2>&1 &
    pid=$!
    until grep -qx ready "$work/up.log"; do
        kill -0 "$pid" 2>/dev/null || { cat "$work/up.log" >&2 && exit 1; }
        sleep 0.5
    done
}

down() {
    if [ -n "$pid" ]; then
        kill "$pid" 2>/dev/null || true
        wait "$pid" || true
        pid=
    fi
}

# pack: writes data.tar.gz beside the script, without logs and caches.
pack() {
    tar -C "$data" --sort=name --owner=0 --group=0 --numeric-owner --anchored \
        --exclude=./logs --exclude='./datanode-*' --exclude=./frontend -cf - . | gzip -9n >"$here/data.tar.gz"
}

# into FILE: records from now on into this file, whose path is relative to the script.
into() {
    transcript="$here/$1"
    mkdir -p "$(dirname "$transcript")"
    : >"$transcript"
}

# The next four stand before a request, as in: soon fields sql 'SHOW FLOWS'. Without them, a later release must
# reply with the same values.

# It must reply with the same fields, columns or metrics, of the same types.
fields() { comparison=fields "$@"; }
# It must reply with the same status.
status() { comparison=status "$@"; }
# It must refuse with the same status and codes.
refused() { must_fail=true comparison=error "$@"; }
# The reply follows from work in the background, so the test repeats the request until the reply fits.
soon() {
    sleep "${SOON_SECONDS:-3}"
    repeated=true "$@"
}

# sql STATEMENT [HEADER...]
sql() {
    local statement="$1"
    shift
    send 4000 POST /v1/sql "$@" -- --data-urlencode "sql=$(expand "$statement")"
    note "$(jq -nc --arg sql "$statement" '{$sql}')" "$@"
}

# http PORT METHOD PATH [BODY [HEADER...]]: PORT is without the offset.
http() {
    local port="$1" method="$2" path="$3" body="${4:-}" more=("${@:5}") content=()
    if [ -n "$body" ]; then
        expand "$body" >"$work/body"
        content=(--data-binary "@$work/body")
        [[ "${more[*]}" == *Content-Type* ]] || more+=('Content-Type: application/x-www-form-urlencoded')
    fi
    send "$port" "$method" "$path" "${more[@]}" -- "${content[@]}"
    note "$(jq -nc --argjson port "$port" --arg method "$method" --arg path "$path" --arg body "$body" \
        '{$port, $method, $path, $body}')" "${more[@]}"
}

# cli WORD...: runs a command of the release, with the variables in the array `environment`.
cli() {
    local words=() variables=() word
    for word in "${environment[@]}"; do variables+=("$(expand "$word")"); done
    for word; do words+=("$(expand "$word")"); done
    code=0
    env "${variables[@]}" "$terrane" "${words[@]}" >"$work/reply" 2>"$work/errors" </dev/null || code=$?
    check "$((code != 0))" "terrane $*"
    local headers=()
    note "$(jq -nc --argjson command "$(array "$@")" --argjson environment "$(array "${environment[@]}")" \
        '{$command, $environment}')"
}

# keep NAME POINTER: takes a value from the last reply, by a JSON pointer such as /output/0/records/rows/0/0.
keep() {
    kept[$1]="$(jq -er --arg at "$2" 'getpath($at | split("/")[1:] | map(tonumber? // .))' "$work/reply")"
    jq -nc --arg keep "$1" --arg at "$2" '{$keep, $at}' >>"$transcript"
}

expand() {
    local text="$1" name
    for name in "${!kept[@]}"; do text="${text//"{{$name}}"/"${kept[$name]}"}"; done
    printf %s "$text"
}

array() { jq -nc '$ARGS.positional' --args -- "$@"; }

# send PORT METHOD PATH [HEADER...] -- [OPTION OF CURL...]
send() {
    local url options=(-X "$2") header
    url="http://127.0.0.1:$(($1 + offset))$(expand "$3")"
    shift 3
    for header in "${headers[@]}"; do options+=(-H "$(expand "$header")"); done
    while [ "$1" != -- ]; do
        options+=(-H "$(expand "$1")")
        shift
    done
    : >"$work/reply"
    : >"$work/errors"
    code="$(curl -gsS -m 120 -o "$work/reply" -w '%{http_code}' "${options[@]}" "${@:2}" "$url")"
    check "$((code >= 400))" "$url ${*:2}"
}

# check FAILED REQUEST: ends the script if the release did not do what it expects. KEEP_GOING=1 only reports it.
check() {
    if [ "$1" != "$([ "$must_fail" = true ] && echo 1 || echo 0)" ]; then
        echo "unexpected status $code of $2: $(cat "$work/reply" "$work/errors")" >&2
        [ -n "${KEEP_GOING:-}" ] || exit 1
    fi
}

# note REQUEST [HEADER...]
note() {
    [ "$transcript" != /dev/null ] || return 0
    local line reply=
    line="$(jq -nc --argjson request "$1" --argjson headers "$(array "${headers[@]}" "${@:2}")" \
        --arg compare "$comparison" --argjson repeat "$repeated" --argjson status "$code" \
        '$request + {$headers, $compare, $repeat, $status} | with_entries(select(.value | . != [] and . != "" and . != false))')"
    if [ "$comparison" = status ]; then
        :
    elif [ "$(jq -s length "$work/reply" 2>/dev/null)" = 1 ]; then
        reply=",\"json\":$(tr -d '\n' <"$work/reply")" # not through jq, which rounds long numbers
    else
        reply=",\"text\":$(jq -Rs . "$work/reply")"
    fi
    printf '%s%s}\n' "${line%\}}" "$reply" >>"$transcript"
}
