//! Offers to change the incident's status, if the report would print one that looks outdated.

use crate::live::live_view;
use crate::ui::dialog::dialog_button;
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, notice};
use ledger::rules::may_be_mitigated;
use leptos::prelude::*;
use report::UNRESOLVED_GAP;

pub(super) fn offer_status_change(page: PageContext, gaps: Memo<Vec<String>>) -> AnyView {
    let has_acted = live_view(false, |live| Some(may_be_mitigated(&live.state)));
    let render = move || {
        let (text, button) = if has_acted.get() {
            let params = [("state", "mitigated")];
            let button = dialog_button("Mark as mitigated", "link", "change-status", &params);
            ("An action was taken, and the report still says “Investigating”.", button)
        } else if gaps.read().iter().any(|gap| gap == UNRESOLVED_GAP) {
            let button = dialog_button("Resolve it", "link", "resolve", &[]);
            ("The alerts have resolved. Is the incident over?", button)
        } else {
            return None;
        };
        page.can_decide().then(|| notice(Tone::Info, view! { {text} " " {button} }))
    };
    render.into_any()
}
