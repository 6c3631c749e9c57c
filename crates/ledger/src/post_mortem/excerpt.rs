//! Renders quoted evidence as HTML.

use crate::proof::CELL_SEPARATOR;
use crate::text::escape_html;

/// Draws the tables of an excerpt, and marks the added and removed lines of its diffs.
pub fn render_excerpt(text: &str) -> String {
    let lines: Vec<&str> = text.split('\n').collect();
    let is_row = |line: &str| line.contains(CELL_SEPARATOR);
    let render = |run: &[&str]| match run {
        [header, rows @ ..] if is_row(header) && !rows.is_empty() => {
            let body: String = rows.iter().map(|row| render_row(row, "td")).collect();
            format!("<table>{}{body}</table>", render_row(header, "th"))
        }
        _ => render_lines(run),
    };
    lines.chunk_by(|left, right| is_row(left) == is_row(right)).map(render).collect()
}

fn render_row(row: &str, tag: &str) -> String {
    let render = |cell: &str| format!("<{tag}>{}</{tag}>", escape_html(cell.trim()));
    format!("<tr>{}</tr>", row.split(CELL_SEPARATOR).map(render).collect::<String>())
}

/// A diff starts at the header of a hunk. Lines may start with their number.
fn render_lines(lines: &[&str]) -> String {
    let mut is_diff = false;
    let render = |line: &&str| {
        let code = line.trim_start_matches(|char: char| char.is_ascii_digit());
        let code = code.strip_prefix(": ").unwrap_or(line);
        is_diff |= code.starts_with("@@ -");
        match code.chars().next().filter(|_| is_diff) {
            Some('+') => format!("<ins>{}</ins>", escape_html(line)),
            Some('-') => format!("<del>{}</del>", escape_html(line)),
            _ => escape_html(line),
        }
    };
    format!("<pre>{}</pre>", lines.iter().map(render).collect::<Vec<_>>().join("\n"))
}

#[cfg(test)]
mod tests {
    use super::render_excerpt;

    #[test]
    fn tables_and_diffs_are_drawn_and_stay_text() {
        assert_eq!(
            render_excerpt("pod │ n\n<a> │ 2\n-1 is no change\n@@ -4 +4 @@\n4: -a\n4: +<b>"),
            "<table><tr><th>pod</th><th>n</th></tr><tr><td>&lt;a&gt;</td><td>2</td></tr></table>\
             <pre>-1 is no change\n@@ -4 +4 @@\n<del>4: -a</del>\n<ins>4: +&lt;b&gt;</ins></pre>"
        );
    }
}
