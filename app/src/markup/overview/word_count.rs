//! Counts what there is to read in the alert's card and its leads.

use crate::markup::fragments::AlertScreen;

/// Someone who has just been paged reads about this many in half a minute.
pub(super) const MAX_WORDS: usize = 150;
/// The page itself adds "Edit", "Open What changed" and "Add hypothesis".
const CONTROL_WORDS: usize = 6;

/// Numbers, the ticks of axes and the labels of buttons count as words.
pub(super) fn count_screen_words(screen: &AlertScreen) -> usize {
    let AlertScreen { caption, now, plot, history, leads, others, scan, origin_scan, .. } = screen;
    let tracks = if history.is_empty() { &screen.other_alerts } else { &screen.history_plot };
    let parts = [caption, now, plot, history, tracks, leads, others, scan, origin_scan];
    let offers = screen.offers.iter().map(|offer| &offer.label);
    CONTROL_WORDS + parts.into_iter().chain(offers).map(|html| count_words(html)).sum::<usize>()
}

/// Leaves out what is folded, and what is repeated for screen readers.
fn count_words(html: &str) -> usize {
    let mut shown = String::new();
    let mut is_folded = false;
    for piece in html.split('<') {
        let (tag, text) = piece.split_once('>').unwrap_or(("", piece));
        match tag {
            "/summary" => is_folded = true,
            "/details" => is_folded = false,
            // An emphasis can end within a word.
            "b" | "/b" => {}
            _ => shown.push(' '),
        }
        if !is_folded && !tag.contains("timing-sentence") {
            shown += text;
        }
    }
    shown.split_whitespace().filter(|word| word.contains(char::is_alphanumeric)).count()
}

#[cfg(test)]
mod tests {
    use super::count_words;

    #[test]
    fn symbols_and_folded_text_are_not_counted() {
        assert_eq!(count_words("<h4><b>mail</b>.service</h4><p title=\"A hint\">0 → 5</p>"), 3);
        assert_eq!(count_words("<details><summary>Why</summary><p>No data</p></details> Edit"), 2);
    }
}
