//! Decides which charts the overview shows.

use crate::decide::check::MAX_SENTENCE_CHARS;
use crate::decide::{Context, Decision};
use crate::model::event::{EvidenceEvent, Pin};
use crate::model::refusal::Refusal;

const MAX_PINS: usize = 12;

pub(crate) fn pin_chart(
    context: &Context<'_>,
    pin: &Pin,
    pinned: bool,
) -> Result<Decision, Refusal> {
    let view = context.optional_text("the chart name", &pin.view, MAX_SENTENCE_CHARS)?;
    let pin = Pin { evidence: context.evidence(pin.evidence)?.id, view };
    let pins = &context.state.overview_pins;
    if pins.contains(&pin) == pinned {
        return Ok(Decision::default());
    }
    if pinned {
        context.usable_evidence(pin.evidence)?;
        if pins.len() >= MAX_PINS {
            let why = format!("the overview already has {MAX_PINS} charts");
            return Err(context.conflict(why, "Unpin one first."));
        }
    }
    Ok(EvidenceEvent::ChartPinned { pin, pinned }.into())
}
