package io.quorumlog.client.web;

import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;

/** The page's own files, from the program's jar. */
final class PageFiles {
    private static final Pattern NAME = Pattern.compile("/([a-z][a-z-]*\\.(js|css))?");

    private PageFiles() {}

    /** Whether a file may have this path. */
    static boolean isName(String path) {
        return NAME.matcher(path).matches();
    }

    static void serve(Request request) throws IOException, Refusal {
        String path = request.path();
        if (!isName(path)) {
            throw missing(path);
        }
        String name = path.equals("/") ? "index.html" : path.substring(1);
        try (InputStream file = PageFiles.class.getResourceAsStream(name)) {
            if (file == null) {
                throw missing(path);
            }
            request.answer(200, type(name), file.readAllBytes());
        }
    }

    private static Refusal missing(String path) {
        return new Refusal(404, "not found: " + path);
    }

    private static String type(String name) {
        String kind = name.endsWith(".js") ? "javascript" : name.endsWith(".css") ? "css" : "html";
        return "text/" + kind + "; charset=utf-8";
    }
}
