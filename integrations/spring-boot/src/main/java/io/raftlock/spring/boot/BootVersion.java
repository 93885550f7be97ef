package io.raftlock.spring.boot;

import org.springframework.boot.SpringBootVersion;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The application's version of Spring Boot. This class must load on every version. */
final class BootVersion {
    private static final Pattern MAJOR_AND_MINOR = Pattern.compile("(\\d+)\\.(\\d+)");

    private BootVersion() {}

    /** Only Spring Boot 2 and earlier can fail to know their version, in a repackaged jar. */
    static String current() {
        return Objects.requireNonNullElse(SpringBootVersion.getVersion(), "2 or earlier");
    }

    static boolean isAtLeast(int major, int minor) {
        Matcher version = MAJOR_AND_MINOR.matcher(current());
        if (!version.lookingAt()) {
            return false;
        }
        int actualMajor = Integer.parseInt(version.group(1));
        return actualMajor > major
                || (actualMajor == major && Integer.parseInt(version.group(2)) >= minor);
    }
}
