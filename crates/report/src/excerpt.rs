//! Renders quoted evidence as HTML.

use safe_html::{Html, format_html};
use views::proof::CELL_SEPARATOR;

/// Draws the tables of an excerpt, and marks the added and removed lines of its diffs.
pub fn render_excerpt(text: &str) -> String {
    draw_excerpt(text).into_string()
}

pub(super) fn draw_excerpt(text: &str) -> Html {
    let lines: Vec<&str> = text.split('\n').collect();
    let is_row = |line: &str| line.contains(CELL_SEPARATOR);
    let render = |run: &[&str]| match run {
        [header, rows @ ..] if is_row(header) && !rows.is_empty() => {
            let body: Html = rows.iter().map(|row| render_row(row, "td")).collect();
            format_html!("<table>{}{body}</table>", render_row(header, "th"))
        }
        _ => render_lines(run),
    };
    lines.chunk_by(|left, right| is_row(left) == is_row(right)).map(render).collect()
}

fn render_row(row: &str, tag: &str) -> Html {
    let render = |cell: &str| format_html!("<{tag}>{}</{tag}>", cell.trim());
    format_html!("<tr>{}</tr>", row.split(CELL_SEPARATOR).map(render).collect::<Html>())
}

/// A diff starts at the header of a hunk. Lines may start with their number.
fn render_lines(lines: &[&str]) -> Html {
    let mut is_diff = false;
    let render = |line: &&str| {
        let code = line.trim_start_matches(|char: char| char.is_ascii_digit());
        let code = code.strip_prefix(": ").unwrap_or(line);
        is_diff |= code.starts_with("@@ -");
        match code.chars().next().filter(|_| is_diff) {
            Some('+') => format_html!("<ins>{line}</ins>"),
            Some('-') => format_html!("<del>{line}</del>"),
            _ => Html::from(line),
        }
    };
    format_html!("<pre>{}</pre>", Html::join(lines.iter().map(render), "\n"))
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
