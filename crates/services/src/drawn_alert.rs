//! What an alert's viewers share, so that it is drawn once.

use ledger::id::Slug;
use ledger::model::state::State;
use service_types::alerts::present::Present;
use service_types::alerts::{AlertChart, AlertReport};
use std::any::Any;
use std::sync::Arc;

/// What a page has drawn of an alert. Only the page knows its type.
pub type AlertDrawing = Arc<dyn Any + Send + Sync>;

/// A function that draws an alert. Viewers share the drawing, so it must depend only on the
/// function's arguments.
pub type DrawAlert = fn(&Slug, &State, AlertReport, Option<AlertChart>, Present) -> AlertDrawing;
