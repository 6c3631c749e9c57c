use super::{Html, html, tag};

/// Each text, and how it must appear in markup.
const CASES: [(&str, &str); 4] = [
    ("\"><img src=x>", "&quot;&gt;&lt;img src=x&gt;"),
    ("&lt; 日本語\n", "&amp;lt; 日本語\n"),
    ("\u{1b}[31mfailed\u{1b}[0m\0", "failed"),
    ("end\u{ffff}", "end"),
];

#[test]
fn templates_and_tags_escape_text_exactly_once() {
    for (text, escaped) in CASES {
        let expected = format!("<p title=\"{escaped}\"><b>{escaped}</b>{escaped}</p>");
        let bold = tag("b").wrap(text);
        assert_eq!(html! { p title=(text) { (bold) (text) } }.as_str(), expected);
        assert_eq!(tag("p").set("title", text).wrap(bold + text).as_str(), expected);
    }
}

#[test]
fn a_separator_is_text() {
    assert_eq!(Html::join(["", "b"].map(Html::from), "<").as_str(), "&lt;b");
}

#[test]
fn markup_is_a_string_in_json() {
    let sent = tag("b").wrap("<");
    let json = serde_json::to_value(&sent).unwrap();
    assert_eq!(json, "<b>&lt;</b>");
    assert_eq!(serde_json::from_value::<Html>(json).unwrap(), sent);
}
