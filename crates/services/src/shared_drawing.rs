//! What the viewers of an incident share, so that it is drawn once.

use service_types::alerts::Present;
use service_types::leaders::Leaders;
use std::any::Any;
use std::pin::Pin;
use std::sync::Arc;

/// What a viewer has read of the sources.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Readings {
    /// `None` if the alert's source is not read for this incident.
    pub present: Option<Present>,
    /// Live counts, or else stored ones.
    pub leaders: Option<Leaders>,
    /// A sentence for each part that could not be read.
    pub failures: Vec<String>,
}

#[derive(Clone)]
pub struct Drawing {
    /// Only the page that drew it knows its type.
    pub content: Arc<dyn Any + Send + Sync>,
    /// One that lacks a part is not kept, so that the next viewer tries again.
    pub is_complete: bool,
}

/// The work of drawing, which runs only if no other viewer has done it.
pub type PendingDrawing<'a> = Pin<Box<dyn Future<Output = Drawing> + Send + 'a>>;
