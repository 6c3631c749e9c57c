//! Whether a zero or an empty result has been verified by a control query.

use crate::ui::chip::Chip;
use crate::ui::icon::{Icon, icon};
use crate::ui::status::{Tone, status};
use ledger::rules::Absence;
use leptos::prelude::*;
use views::chip::Chips;

pub(crate) const VERIFIED_ZERO: &str = "Verified zero";
pub(crate) const UNVERIFIED_ZERO: &str = "Unverified zero";

fn classify(absence: Absence) -> (Tone, Icon, &'static str) {
    match absence {
        Absence::Proven { .. } => (Tone::Success, Icon::Ok, VERIFIED_ZERO),
        Absence::NoKnownEvent => (Tone::Unknown, Icon::Ask, "No control available"),
        Absence::Unproven | Absence::Partial => (Tone::Unknown, Icon::Ask, UNVERIFIED_ZERO),
        Absence::ControlFailed { .. } => (Tone::Danger, Icon::No, "Control found nothing"),
    }
}

pub fn render_absence_status(absence: Absence) -> impl IntoView {
    let (tone, symbol, label) = classify(absence);
    status(tone, symbol, label)
}

pub fn explain_absence(absence: Absence, chips: Signal<Chips>) -> AnyView {
    render_absence(absence, chips, None)
}

pub(crate) fn render_absence(
    absence: Absence,
    chips: Signal<Chips>,
    action: Option<AnyView>,
) -> AnyView {
    let (tone, symbol, label) = classify(absence);
    let (text, control) = match absence {
        Absence::Proven { control } => {
            ("The same query found data at another time. ", Some(control))
        }
        Absence::ControlFailed { control } => {
            ("The same query also missed a known event. ", Some(control))
        }
        Absence::NoKnownEvent => ("There is no known event to test this query on.", None),
        Absence::Partial => ("The result may be incomplete.", None),
        Absence::Unproven => ("This query has not found a known event yet.", None),
    };
    let control = control.map(|id| view! { <Chip id chips/> });
    view! {
        <div class=format!("notice {}", tone.class())>
            {icon(symbol)} <p><b>{format!("{label}. ")}</b> {text} {control}</p> {action}
        </div>
    }
    .into_any()
}
