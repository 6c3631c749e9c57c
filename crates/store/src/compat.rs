//! Names from release 0.1.0 that have changed. Inquest itself does not use them.

pub mod root {
    pub use crate::{SearchHit as Found, blobs as bodies};
}

pub mod blobs {
    pub use crate::blobs::{
        BlobError as BodyError, BlobIdentity as KnownBody, BlobMetadata as BodyFacts,
        BlobStore as Bodies, BlobWriter as BodyWriter, FileBlobStore as FileBodies,
        redacted_blobs as taken_out, referenced_blob as named_by,
    };
}

pub mod bundle {
    pub use crate::bundle::BundledBlob as BundledBody;
    pub use crate::bundle::find_problems as wrongs;
}

impl crate::folder::DataFolder {
    #[doc(hidden)]
    pub fn bodies(&self) -> std::path::PathBuf {
        self.blobs()
    }
}
