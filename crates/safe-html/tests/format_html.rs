//! Expected markup follows the HTML standard's rules for text and for quoted attributes.

use safe_html::{Html, format_html};

const TEXT: &str = "\"><img src=x>&\u{1b}[31m";
const ESCAPED: &str = "&quot;&gt;&lt;img src=x&gt;&amp;";

#[test]
fn text_is_escaped_however_it_is_passed() {
    let owned = TEXT.to_owned();
    let markup = format_html!("<p title=\"{TEXT}\">{owned}|{}|{named}</p>", TEXT, named = &owned);
    assert_eq!(
        markup.as_str(),
        format!("<p title=\"{ESCAPED}\">{ESCAPED}|{ESCAPED}|{ESCAPED}</p>")
    );
}

#[test]
fn markup_is_not_escaped_again() {
    let bold = format_html!("<b>{TEXT}</b>");
    let markup = format_html!("{bold}{}", &bold) + &bold;
    assert_eq!(markup.as_str(), format!("<b>{ESCAPED}</b>").repeat(3));
}

#[test]
fn a_string_of_markup_is_text() {
    let forgotten = format!("<b>{}</b>", 1);
    assert_eq!(format_html!("{forgotten}"), Html::from("<b>1</b>"));
}

#[test]
fn numbers_keep_their_precision_and_braces_their_meaning() {
    let x = 1.0 / 3.0;
    assert_eq!(
        format_html!("<i>{x:.2} {:.0} a{{b}} {{{x:.1}}}</i>", 2.7).as_str(),
        "<i>0.33 3 a{b} {0.3}</i>"
    );
}
