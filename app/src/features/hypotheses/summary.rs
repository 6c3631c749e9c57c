//! The labels of the status of a hypothesis.

use crate::ui::appearance;
use crate::ui::icon::Icon;
use crate::ui::status::{empty_state, status};
use leptos::prelude::*;
use views::hypothesis_board::HypothesisStatus;

pub(super) fn no_hypotheses() -> AnyView {
    empty_state(Icon::Flask, "No hypotheses yet", "Name a possible cause and how to test it.", None)
}

pub(crate) fn status_label(value: HypothesisStatus) -> AnyView {
    let (tone, symbol) = appearance::of_hypothesis(value);
    status(tone, symbol, value.label())
}
