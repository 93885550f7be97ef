package io.raftlock.distribution;

import io.raftlock.harness.host.SourceTree;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A section of a page of the manual, with its blocks for the shell. */
record Section(String title, List<String> blocks) {
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    /** Returns the sections of a page that have blocks. Each ends at the next heading. */
    static List<Section> of(String page) throws IOException {
        return Stream.of(Files.readString(SourceTree.file(page)).split("\n#{2,3} "))
                .map(text -> new Section(text.lines().findFirst().orElse(""), blocks(text)))
                .filter(section -> !section.blocks().isEmpty())
                .toList();
    }

    static Section of(String page, String title) throws IOException {
        return of(page).stream().filter(each -> each.title.equals(title)).findFirst().orElseThrow();
    }

    private static List<String> blocks(String text) {
        return BLOCK.matcher(text).results().map(found -> found.group(1)).toList();
    }

    /** Returns all blocks, with the lines that break what they repair. */
    String script() {
        return String.join("", blocks).replace("# To try it: ", "");
    }

    @Override
    public String toString() {
        return title;
    }
}
