package io.raftlock.distribution;

import com.fasterxml.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;

/** What the Dockerfile copies and sets, with a folder for the root of its file system. */
record Image(Path root, Map<String, String> environment, List<String> entryPoint) {
    static Image build(Unpacked context, Path root) throws IOException {
        Image image = new Image(root, new HashMap<>(), new ArrayList<>());
        for (String line : Files.readAllLines(context.folder().resolve("Dockerfile"))) {
            String rest = line.substring(line.indexOf(' ') + 1);
            if (line.startsWith("COPY ")) {
                int last = rest.lastIndexOf(' ');
                // Of a folder, Docker copies the content.
                context.run(
                        """
                        mkdir -p '%2$s'
                        for from in %1$s; do [[ ! -d $from ]] || from+=/.; cp -r $from '%2$s'; done
                        """
                                .formatted(
                                        rest.substring(0, last),
                                        image.rooted(rest.substring(last + 1))));
            } else if (line.startsWith("ENV ")) {
                String[] parts = image.rooted(rest).split("=", 2);
                image.environment.put(parts[0], parts[1].replace("$PATH", System.getenv("PATH")));
            } else if (line.startsWith("ENTRYPOINT ")) {
                image.entryPoint.addAll(
                        List.of(new ObjectMapper().readValue(rest, String[].class)));
            }
        }
        return image;
    }

    /** Returns the text with its absolute path, if it has one, below the root. */
    String rooted(String text) {
        return text.replaceFirst("(^|=)/", "$1" + Matcher.quoteReplacement(root + "/"));
    }
}
