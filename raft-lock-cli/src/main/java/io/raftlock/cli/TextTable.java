package io.raftlock.cli;

import io.raftlock.protocol.OneLine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * A table whose columns are aligned with spaces. An unusually long cell shifts only its own row.
 */
final class TextTable {
    private static final String GAP = "  ";

    /**
     * Cells up to this length always widen their column. A longer cell does so only if its length
     * is at most twice the column's median, and at most {@link #MAX_COLUMN_WIDTH}.
     */
    private static final int SHORT_CELL_LENGTH = 32;

    private static final int MAX_COLUMN_WIDTH = 80;

    private final List<List<String>> rows = new ArrayList<>();
    private final Collection<String> numericColumns;
    private final int[] widths;
    private boolean isHeaderDrained;

    /**
     * Creates an empty table.
     *
     * @param numericColumns the titles of the right-aligned columns
     */
    TextTable(List<String> header, Collection<String> numericColumns) {
        this.numericColumns = numericColumns;
        rows.add(header);
        widths = new int[header.size()];
    }

    /**
     * Adds a row. If it has fewer cells than the header, its last cell may be wider than its
     * column.
     */
    void add(List<String> cells) {
        rows.add(cells.stream().map(OneLine::of).toList());
    }

    List<String> lines() {
        widenColumns();
        return rows.stream().map(this::line).toList();
    }

    /**
     * Removes the rows added since the last call, and returns them as lines, with the header before
     * the table's first row. Columns may widen between calls, but never narrow.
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

    private void widenColumns() {
        for (int column = 0; column < widths.length; column++) {
            int[] lengths = sortedLengths(column);
            int median = lengths.length == 0 ? 0 : lengths[(lengths.length - 1) / 2];
            int limit = Math.clamp(2L * median, SHORT_CELL_LENGTH, MAX_COLUMN_WIDTH);
            widths[column] = Math.max(widths[column], rows.get(0).get(column).length());
            for (int length : lengths) {
                if (length <= limit) {
                    widths[column] = Math.max(widths[column], length);
                }
            }
        }
    }

    private int[] sortedLengths(int column) {
        return rows.stream()
                .skip(1)
                .filter(row -> row.size() == widths.length || column < row.size() - 1)
                .mapToInt(row -> row.get(column).length())
                .sorted()
                .toArray();
    }

    private String line(List<String> row) {
        StringBuilder line = new StringBuilder();
        for (int column = 0; column < row.size(); column++) {
            String cell = row.get(column);
            String padding = " ".repeat(Math.max(0, widths[column] - cell.length()));
            line.append(column == 0 ? "" : GAP)
                    .append(isNumeric(column) ? padding + cell : cell + padding);
        }
        return line.toString().stripTrailing();
    }

    private boolean isNumeric(int column) {
        return numericColumns.contains(rows.get(0).get(column));
    }
}
