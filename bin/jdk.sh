# For scripts to source: find_jdk sets JDK to the folder of a JDK 25 or newer, or prints what to install.

# Prints the feature release of the JDK in folder $1, or nothing.
jdk_release() {
    [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 0
    sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release"
}

find_jdk() {
    local on_path="" folder release
    if command -v javac >/dev/null 2>&1; then
        on_path="$(dirname "$(dirname "$(readlink -f "$(command -v javac)")")")"
    fi
    for folder in "${JAVA_HOME:-}" "${JAVA25_HOME:-}" "$on_path" /usr/lib/jvm/* /opt/java/* \
        /opt/jdk* "$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/* \
        /Library/Java/JavaVirtualMachines/*/Contents/Home; do
        [ -n "$folder" ] || continue
        release="$(jdk_release "$folder")"
        if [ -n "$release" ] && [ "$release" -ge 25 ]; then
            JDK="$folder"
            return 0
        fi
    done
    cat >&2 <<'MESSAGE'
terrane needs a JDK 25 or newer, but there is none in JAVA_HOME, on the PATH or in /usr/lib/jvm.
Install one (Debian: the package temurin-25-jdk or openjdk-25-jdk-headless; macOS: brew install openjdk),
or set JAVA_HOME to an installed one, and try again.
MESSAGE
    return 2
}

# Call it before Maven, which compiles in its own JVM and so must run on our JDK. It also checks Maven's version,
# because one before 3.9 cannot load the plugin by which the build does so.
prepare_maven() {
    export JAVA_HOME="$JDK"
    local version
    version="$(mvn -B --version 2>&1 | sed -n 's/.*Apache Maven \([0-9][0-9.]*\).*/\1/p')" || true
    if ! [[ $version =~ ^(3\.[1-9][0-9]|[4-9]\.) ]]; then
        echo "terrane needs Maven 3.10 or newer (found: ${version:-none that runs}). See https://maven.apache.org/install.html" >&2
        exit 2
    fi
}
