package io.raftlock.cli;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** A table whose columns are aligned with spaces. */
final class TextTable {
    private static final String GAP = "  ";

    private final List<List<String>> rows = new ArrayList<>();
    private final Collection<String> numeric;
    private final int[] widths;
    private boolean isHeaderDrained;

    /**
     * @param numeric titles of the columns that are aligned to the right
     */
    TextTable(List<String> header, Collection<String> numeric) {
        this.numeric = numeric;
        rows.add(header);
        widths = new int[header.size()];
    }

    /** Adds a row. If it has fewer cells than the header, the last may be wider than its column. */
    void add(List<String> cells) {
        rows.add(cells);
    }

    List<String> lines() {
        widen();
        return rows.stream().map(this::line).toList();
    }

    /**
     * Returns the lines that are new since the last call, and forgets them. Columns never narrow.
     */
    List<String> drain() {
        if (rows.size() == 1) {
            return List.of();
        }
        List<String> lines = lines().subList(isHeaderDrained ? 1 : 0, rows.size());
        isHeaderDrained = true;
        rows.subList(1, rows.size()).clear();
        return lines;
    }

    private void widen() {
        int columns = rows.get(0).size();

        for (List<String> row : rows) {
            int aligned = row.size() < columns ? row.size() - 1 : columns;
            for (int at = 0; at < aligned; at++) {
                widths[at] = Math.max(widths[at], row.get(at).length());
            }
        }
    }

    private String line(List<String> row) {
        StringBuilder line = new StringBuilder();
        for (int at = 0; at < row.size(); at++) {
            String cell = row.get(at);
            String padding = " ".repeat(Math.max(0, widths[at] - cell.length()));
            line.append(at == 0 ? "" : GAP).append(isNumeric(at) ? padding + cell : cell + padding);
        }
        return line.toString().stripTrailing();
    }

    private boolean isNumeric(int column) {
        return numeric.contains(rows.get(0).get(column));
    }
}
