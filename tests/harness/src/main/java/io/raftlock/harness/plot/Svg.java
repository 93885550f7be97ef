package io.raftlock.harness.plot;

/**
 * A picture whose later shapes cover the earlier ones. Lengths are in pixels from the top left. The
 * {@code style} of a shape is its CSS classes, and its {@code title} is a tooltip.
 */
public final class Svg {
    private final Markup shapes = new Markup();

    /** Returns the smallest of 1, 2 and 5 times a power of ten that is not below the value. */
    public static double roundUp(double value) {
        double unit = Math.pow(10, Math.floor(Math.log10(value)));
        return unit * (value <= unit ? 1 : value <= 2 * unit ? 2 : value <= 5 * unit ? 5 : 10);
    }

    /** Defines the styles, for a picture that is not part of a page. */
    public void styleSheet(String css) {
        shapes.leaf("style", css);
    }

    public void text(String style, double x, double y, String text) {
        shapes.leaf("text", text, "class", style, "x", tenths(x), "y", Math.round(y));
    }

    public void rectangle(String style, double x, int y, double width, int height, String title) {
        shapes.open(
                "rect",
                "class",
                style,
                "x",
                tenths(x),
                "y",
                y,
                "width",
                tenths(width),
                "height",
                height);
        close(title);
    }

    public void dot(String style, double x, int y) {
        shapes.leaf("circle", "", "class", style, "cx", tenths(x), "cy", y, "r", 4);
    }

    public void verticalLine(String style, double x, int top, int bottom, String title) {
        shapes.open("path", "class", style, "d", "M" + Math.round(x) + " " + top + "V" + bottom);
        close(title);
    }

    public void path(String style, CharSequence data) {
        shapes.leaf("path", "", "class", style, "d", data);
    }

    /** Draws the shapes of another picture over those of this one. */
    public void add(Svg layer) {
        shapes.raw(layer.shapes);
    }

    /** Returns the {@code svg} element, for a file or a page. */
    public String markup(int width, int height) {
        return """
        <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s">
        <rect width="100%%" height="100%%" style="fill: white"/>
        %3$s</svg>
        """
                .formatted(width, height, shapes);
    }

    private void close(String title) {
        if (!title.isEmpty()) {
            shapes.leaf("title", title);
        }
        shapes.close();
    }

    private static double tenths(double pixels) {
        return Math.round(pixels * 10) / 10.0;
    }
}
