# Summarizes the XML reports of Surefire and Failsafe for scripts/test. They have one element per line.
# Exits with 1 if a test has failed, if none ran, or if one was skipped and may_skip is 0.

function attribute(name,    value) {
    if (!match($0, " " name "=\"[^\"]*")) {
        return ""
    }
    value = substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
    sub(/&#10;.*/, "", value)
    gsub(/&quot;/, "\"", value)
    gsub(/&apos;/, "'", value)
    gsub(/&lt;/, "<", value)
    gsub(/&gt;/, ">", value)
    gsub(/&amp;/, "\\&", value)
    return value
}

# The reason of a disabled test is an attribute. That of an aborted one begins its stack trace.
function reason(    text) {
    text = attribute("message")
    if (text == "" && match($0, /Exception: /)) {
        text = substr($0, RSTART + RLENGTH)
    }
    sub(/^Assumption failed: /, "", text)
    return text == "" ? "no reason given" : text
}

function print_slowest(count,    rank, name, slowest) {
    for (rank = 1; rank <= count; rank++) {
        slowest = ""
        for (name in seconds) {
            if (slowest == "" || seconds[name] > seconds[slowest]) {
                slowest = name
            }
        }
        if (slowest == "") {
            return
        }
        if (rank == 1) {
            print "Slowest classes:"
        }
        printf "%7.1f s  %s\n", seconds[slowest], slowest
        delete seconds[slowest]
    }
}

# A suite's time includes its class's setup. A class that runs in several modules is listed once, with the sum.
!in_text && /^<testsuite / {
    suite = attribute("name")
    sub(/^io\.raftlock\./, "", suite)
    seconds[suite] += attribute("time")
}

!in_text && /^  <testcase / {
    tests++
    class = attribute("classname")
    sub(/.*\./, "", class)
    method = attribute("name")
    has_failed = 0
}

!in_text && /^    <(failure|error)[ >\/]/ && !has_failed++ {
    failures[++failed] = class (method == "" ? "" : "." method)
    gsub(/&#10; */, " ")
    causes[failed] = substr(attribute("type") ": " attribute("message"), 1, 300)
}

!in_text && /^    <skipped[ >\/]/ {
    skipped++
    skips[class ": " reason()]++
}

# The output of a test may look like elements.
/<!\[CDATA\[/ { in_text = 1 }
/\]\]><\// { in_text = 0 }

END {
    print_slowest(20)
    for (skip in skips) {
        print "Skipped " skips[skip] " in " skip
    }
    for (at = 1; at <= failed; at++) {
        print "Failed: " failures[at]
        print "    " causes[at]
    }
    if (skipped && !may_skip) {
        print "No test may be skipped with --no-skips: provide what the skipped tests need."
    }
    if (!tests) {
        print "No test ran: look for a build error above, or check the options that select tests."
    }
    printf "Tests: %d passed, %d failed, %d skipped\n", tests - failed - skipped, failed, skipped
    exit (failed || !tests || (skipped && !may_skip))
}
