# For bin/terrane to source in a checkout: builds Terrane if a source file has changed, and prepares faster
# starts. Sets JDK, classes and learned, as an unpacked package has them (bin/package).
. "$root/bin/jdk.sh"
find_jdk

cli="$root/cli/target"
stamp="$cli/built"
classes="$cli/terrane-cli.jar:$cli/lib/*"
learned="$cli/learned.aot"

stale() {
    [ -e "$stamp" ] && [ -e "$cli/terrane-cli.jar" ] && [ -d "$cli/lib" ] || return 0
    [ -n "$(find "$root"/pom.xml "$root"/*/pom.xml "$root"/*/src/main -newer "$stamp" -print -quit)" ]
}

# Turns Maven's line at the start of each module into one for the user.
show_progress() {
    local line pattern='^\[INFO\] Building terrane-([a-z]+) .*\[([0-9]+/[0-9]+)\]$'
    SECONDS=0
    while IFS= read -r line; do
        if [[ $line =~ $pattern ]]; then
            printf '  %5s  %-9s after %d s\n' "${BASH_REMATCH[2]}" "${BASH_REMATCH[1]}" "$SECONDS" >&2
        fi
    done
}

build() {
    mkdir -p "$cli"
    local log="$cli/build.log"
    (
        # One build at a time. A second caller waits, and then finds the build up to date.
        if command -v flock >/dev/null 2>&1; then flock 9; fi
        stale || exit 0
        prepare_maven
        echo "building terrane; the first build also downloads its libraries ..." >&2
        touch "$stamp.started"
        rm -rf "$cli/lib"
        if ! (cd "$root" && mvn -B -ntp -Prun -pl cli -am package) 2>&1 | tee "$log" | show_progress; then
            grep -m 20 '^\[ERROR\]' "$log" >&2 || tail -n 20 "$log" >&2
            echo "the build failed; see its output in $log" >&2
            exit 1
        fi
        sync # otherwise the first cluster waits for these writes, because it syncs its own
        mv "$stamp.started" "$stamp"
    ) 9>"$cli/build.lock"
}

# Short benchmarks record their classes and profiles in an AOT cache, once for each build. With that cache
# a cluster starts in half the time, and its first writes, queries and migrations take half as long.
# Terrane works without it, so a failure here is not an error (decision 0021).
learn() {
    (
        trap 'exit 130' INT
        if command -v flock >/dev/null 2>&1; then flock 9; fi
        [ ! -e "$learned.tried" ] || [ "$stamp" -nt "$learned.tried" ] || exit 0
        echo "training the AOT cache, which takes two minutes; TERRANE_LEARN=no skips it ..." >&2
        rm -f "$learned"
        TERRANE_JAVA_OPTS="-XX:AOTCacheOutput=$learned.new"
        if (java bench all --port-offset=17000) \
            >"$cli/learn.log" 2>&1 && [ -e "$learned.new" ]; then
            mv "$learned.new" "$learned"
        else
            echo "cannot train the AOT cache, continuing without; see $cli/learn.log" >&2
        fi
        sync # as above
        touch "$learned.tried"
    ) 9>"$cli/build.lock"
}

if stale; then
    build
fi
