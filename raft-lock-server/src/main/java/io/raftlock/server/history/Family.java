package io.raftlock.server.history;

/** Groups lock names that an application builds from one template, such as {@code orders/#}. */
final class Family {
    private static final char ANY_ID = '#';
    private static final char ANY_WORD = '*';

    private static final int MAX_SHORT_WORD = 4;

    private Family() {}

    /**
     * Returns the pattern of a name's family, which is no longer than the name. Segments end at a
     * slash or colon. Ids are masked in all of them, and a word in the last of several.
     */
    static String of(String name) {
        StringBuilder pattern = new StringBuilder(name.length());
        int start = 0;
        for (int end = 0; end <= name.length(); end++) {
            boolean isLast = end == name.length();
            if (!isLast && name.charAt(end) != '/' && name.charAt(end) != ':') {
                continue;
            }
            int idStart = idStart(name, start, end);
            if (idStart < end) {
                pattern.append(name, start, idStart).append(ANY_ID);
            } else if (isLast && 0 < start && start < end) {
                pattern.append(ANY_WORD);
            } else {
                pattern.append(name, start, end);
            }
            if (!isLast) {
                pattern.append(name.charAt(end));
            }
            start = end + 1;
        }
        return pattern.toString();
    }

    /**
     * Returns where the id in a segment starts, or {@code end} if it has none. An e-mail address is
     * an id, and so is everything from the first word with a digit, except for a word like the
     * first of {@code s3-backup}.
     */
    private static int idStart(String name, int start, int end) {
        int wordStart = start;
        int idStart = end;
        for (int index = start; index < end; index++) {
            char character = name.charAt(index);
            if (character == '@') {
                return start;
            } else if (Character.isDigit(character)
                    && (idStart < end || !isInShortWord(name, wordStart, index, end))) {
                idStart = Math.min(idStart, wordStart);
            } else if (endsWord(character)) {
                wordStart = index + 1;
            }
        }
        return idStart;
    }

    /**
     * Whether this is the only digit of a short word that begins with a letter and is not the last.
     */
    private static boolean isInShortWord(String name, int wordStart, int digit, int end) {
        int wordEnd = digit + 1;
        while (wordEnd < end && Character.isLetter(name.charAt(wordEnd))) {
            wordEnd++;
        }
        return digit > wordStart
                && wordEnd - wordStart <= MAX_SHORT_WORD
                && wordEnd < end
                && endsWord(name.charAt(wordEnd));
    }

    private static boolean endsWord(char character) {
        return character == '-' || character == '_' || character == '.';
    }
}
