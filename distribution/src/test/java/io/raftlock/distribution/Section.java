package io.raftlock.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A section of a page of the manual, with its blocks for the shell. */
record Section(String title, List<String> blocks) {
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    /** Returns the sections that have blocks, of a chapter of the page on operations. */
    static List<Section> of(String chapter) throws IOException {
        return onPage("operations.md", chapter);
    }

    private static List<Section> onPage(String name, String chapter) throws IOException {
        String page = Files.readString(Path.of("../docs", name));
        int start = page.indexOf("\n## " + chapter);
        return Stream.of(page.substring(start, page.indexOf("\n## ", start + 1)).split("\n### "))
                .map(text -> new Section(text.lines().findFirst().orElse(""), blocks(text)))
                .filter(section -> !section.blocks().isEmpty())
                .toList();
    }

    static Section of(String chapter, String title) throws IOException {
        return onPage("operations.md", chapter, title);
    }

    static Section onPage(String name, String chapter, String title) throws IOException {
        return onPage(name, chapter).stream()
                .filter(each -> each.title.equals(title))
                .findFirst()
                .orElseThrow();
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
