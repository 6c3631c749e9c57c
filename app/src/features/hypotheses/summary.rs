//! The labels of the status of a hypothesis.

use crate::ui::appearance;
use crate::ui::status::status;
use leptos::prelude::*;
use views::hypothesis_board::HypothesisStatus;

pub(crate) fn status_label(value: HypothesisStatus) -> AnyView {
    let (tone, symbol) = appearance::of_hypothesis(value);
    status(tone, symbol, value.label())
}
