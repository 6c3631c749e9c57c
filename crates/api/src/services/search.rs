//! Searches the incidents that the caller may see.

use crate::caller::Session;
use crate::error::ApiError;
use crate::records::Hits;
use async_trait::async_trait;

#[async_trait]
pub trait Search {
    /// Finds the items that contain every word of `text`.
    async fn search_incidents(&self, session: &Session, text: &str) -> Result<Hits, ApiError>;
}
