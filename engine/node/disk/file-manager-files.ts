/** The Finder and Windows Explorer leave these files in a directory that a user has emptied. */
export const FILE_MANAGER_FILES: ReadonlySet<string> = new Set(['.DS_Store', 'Thumbs.db', 'desktop.ini']);
