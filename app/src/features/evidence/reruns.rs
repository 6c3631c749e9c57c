//! Compares a result with its reruns.

use crate::ui::chip::Chip;
use crate::ui::item::details::render_section;
use crate::ui::list::CollectView;
use crate::ui::outcome::render_short_outcome;
use crate::ui::time::short_time;
use leptos::prelude::*;
use views::chip::Chips;
use views::evidence::EvidencePage;
use views::parts::{ResultDisplay, ResultKind};

pub(super) fn render_reruns(record: &EvidencePage, chips: Signal<Chips>) -> Option<AnyView> {
    let rows = record.reruns.iter().filter_map(|&id| {
        let rerun = record.chips.get(&id.into())?;
        let display = rerun.shown.clone()?;
        let difference = compare(&record.shown, &display);
        Some(view! {
            <li class="row run-row">
                <span class="grow">{difference} " " <Chip id chips/></span>
                {render_short_outcome(display)} <span class="meta">{short_time(rerun.at)}</span>
            </li>
        })
    });
    (!record.reruns.is_empty()).then(|| {
        render_section("Reruns", view! { <ul class="item-list">{rows.collect_view()}</ul> })
    })
}

fn compare(first: &ResultDisplay, rerun: &ResultDisplay) -> String {
    if rerun.sign == ResultKind::Pending {
        "No result yet".to_owned()
    } else if first.sign != rerun.sign {
        "Different outcome".to_owned()
    } else if first.headline.phrase() != rerun.headline.phrase() {
        // Exact, because rounding could hide the difference.
        format!("{} before, {} now", first.headline.phrase(), rerun.headline.phrase())
    } else if first.missing != rerun.missing || first.truncated != rerun.truncated {
        "Same value, different coverage".to_owned()
    } else {
        "Same headline".to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::reading::Headline;

    fn build_display(kind: ResultKind, text: &str) -> ResultDisplay {
        ResultDisplay {
            sign: kind,
            headline: Headline::new(text, "ms"),
            sentence: String::new(),
            reason: None,
            missing: Vec::new(),
            truncated: None,
            warnings: 0,
            absence: None,
        }
    }

    #[test]
    fn a_changed_value_shows_both_numbers() {
        assert_eq!(
            compare(
                &build_display(ResultKind::Value, "344"),
                &build_display(ResultKind::Value, "354")
            ),
            "344 ms before, 354 ms now"
        );
    }

    #[test]
    fn no_data_is_a_different_outcome_than_a_value() {
        assert_eq!(
            compare(
                &build_display(ResultKind::Value, "344"),
                &build_display(ResultKind::NoData, "")
            ),
            "Different outcome"
        );
    }

    #[test]
    fn the_same_number_with_shards_missing_is_not_the_same() {
        let again = ResultDisplay {
            missing: vec!["2 of 5 shards did not answer".into()],
            ..build_display(ResultKind::Value, "344")
        };
        assert_eq!(
            compare(&build_display(ResultKind::Value, "344"), &again),
            "Same value, different coverage"
        );
    }
}
